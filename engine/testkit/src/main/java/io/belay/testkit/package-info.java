/** A pair of real nodes for the tests of an application. */
package io.belay.testkit;
