/**
 * Reads the intermediate representation (IR) that SBE makes of a schema: for the check of received messages, and for the
 * tools that print entries of any version. Begin with {@code Ir}. Not for users.
 */
package io.belay.wire.ir;
