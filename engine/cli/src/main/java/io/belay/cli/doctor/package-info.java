/**
 * What {@code belay doctor} checks. Nothing here changes the machine.
 * <p>
 * Where to begin: {@code Doctor} puts the rows together, and takes those of the media driver from that driver's own checks at its
 * start. All that comes from the kernel is read through {@code SystemFiles}, all that comes from other machines through
 * {@code Network}, so tests stand in for both.
 */
package io.belay.cli.doctor;
