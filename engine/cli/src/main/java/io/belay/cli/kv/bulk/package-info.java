/**
 * The files of {@code belay kv export} and {@code belay kv import}. {@link io.belay.cli.kv.bulk.ExportWriter} writes them. An
 * import reads its file twice with a {@link io.belay.cli.kv.bulk.RowReader}: once for the
 * {@link io.belay.cli.kv.bulk.ImportCheck}, and once for the {@link io.belay.cli.kv.bulk.BatchWriter}.
 */
package io.belay.cli.kv.bulk;
