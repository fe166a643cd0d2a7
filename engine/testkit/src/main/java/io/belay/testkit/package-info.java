/** A pair of real nodes for the tests of an application. Start with {@link io.belay.testkit.TestCluster}. */
package io.belay.testkit;
