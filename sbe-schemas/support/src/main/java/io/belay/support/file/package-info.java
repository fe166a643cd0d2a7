/** File operations that survive a power failure. */
package io.belay.support.file;
