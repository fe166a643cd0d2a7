/** Reading and writing text: property files, JSON, tables, and suggestions for misspelled names. */
@Internal
package io.belay.support.text;

import io.belay.support.api.Internal;
