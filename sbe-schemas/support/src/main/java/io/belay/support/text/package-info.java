/** Reading and writing text: property files, JSON, tables, and suggestions for misspelled names. */
package io.belay.support.text;
