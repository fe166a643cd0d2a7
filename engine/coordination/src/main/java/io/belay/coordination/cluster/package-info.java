/** The configured list of coordinators. Its type is part of the released API, so its name and package must not change. */
package io.belay.coordination.cluster;
