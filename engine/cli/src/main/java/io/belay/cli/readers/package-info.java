/** The commands that read markets, serve remote readers, and manage named readers. */
package io.belay.cli.readers;
