/**
 * The annotations that separate Belay's API from its internal types.
 * <p>
 * Applications do not need them on the class path. For that reason they have no elements: javac warns about each element of an
 * annotation whose class it cannot find.
 */
package io.belay.support.api;
