/** The list of coordinators. It is a released type, so it keeps its name and package. */
package io.belay.coordination.cluster;
