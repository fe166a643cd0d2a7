/** What has happened at a node, in a file that outlives its process. */
package io.belay.node.history;
