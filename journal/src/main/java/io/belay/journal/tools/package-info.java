/**
 * The interface through which programs add targets to {@code belay replay}: see {@link
 * io.belay.journal.tools.ReplayTargetProvider}, which the {@link java.util.ServiceLoader} finds.
 * <p>
 * The subpackages read and verify a journal without a node, and never write to it.
 */
package io.belay.journal.tools;
