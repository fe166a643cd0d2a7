/**
 * How processes of one machine know that others live.
 */
package io.belay.support.lock;
