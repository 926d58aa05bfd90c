// One command of the JavaScript SDK, with its default settings: sequences.js COMMAND BUCKET KEY [ARGUMENT]
const fs = require("node:fs");
const s3 = require("@aws-sdk/client-s3");
const {Upload} = require("@aws-sdk/lib-storage");
const {getSignedUrl} = require("@aws-sdk/s3-request-presigner");

const [command, Bucket, Key, argument] = process.argv.slice(2);
const client = new s3.S3Client({forcePathStyle: true, maxAttempts: 1});

const commands = {
  upload: () => new Upload({client, params: {Bucket, Key, Body: fs.createReadStream(argument)}}).done(),
  async presign() {
    const url = await getSignedUrl(client, new s3.PutObjectCommand({Bucket, Key}));
    const response = await fetch(url, {method: "PUT", body: argument});
    if (!response.ok) throw new Error(await response.text());
  },
  async clear() {
    for await (const page of s3.paginateListObjectsV2({client}, {Bucket, Prefix: Key})) {
      const Objects = (page.Contents ?? []).map(object => ({Key: object.Key}));
      if (Objects.length > 0) await client.send(new s3.DeleteObjectsCommand({Bucket, Delete: {Objects}}));
    }
  },
};
commands[command]().catch(error => {
  console.error(error);
  process.exitCode = 1;
});
