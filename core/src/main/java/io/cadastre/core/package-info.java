/**
 * What several modules share. It imports no other module.
 *
 * <ul>
 *   <li>The namespace: {@code path}, {@code inode} and {@code mount}.
 *   <li>The protocol: {@code api} (the gRPC messages), {@code error}, {@code block} (listings in
 *       columns) and {@code json}.
 *   <li>Security: {@code tls}, {@code token}, {@code secret} and {@code user}.
 *   <li>Stores: {@code bucket} (complete listings and signatures), {@code repository} (the files of
 *       backups) and {@code file}.
 *   <li>The process: {@code config}, {@code metrics}, {@code logging}, {@code memory}, {@code
 *       thread}, {@code time}, {@code net}, {@code shell} and {@code version}.
 * </ul>
 */
package io.cadastre.core;
