/** {@code belay cluster}: the state of all nodes and coordinators. */
package io.belay.cli.cluster;
