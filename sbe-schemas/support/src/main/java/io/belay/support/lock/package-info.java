/**
 * File locks by which processes on the same machine detect whether others are alive.
 */
package io.belay.support.lock;
