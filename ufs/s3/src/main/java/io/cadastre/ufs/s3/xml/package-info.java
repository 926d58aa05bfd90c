/** Two readers of the XML in a listing's page: a fast one for the usual subset, and the JDK's. */
package io.cadastre.ufs.s3.xml;
