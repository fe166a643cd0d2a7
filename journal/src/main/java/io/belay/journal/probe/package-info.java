/** Tries a disk the way a journal would use it. */
package io.belay.journal.probe;
