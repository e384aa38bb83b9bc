namespace Tsdb.Model.Objects;

/// <summary>How an S3 bucket is addressed, and how it stores new objects (docs/backup.md#s3-configuration). Null selects the default.</summary>
/// <param name="Addressing"><c>path</c> or <c>virtual</c>.</param>
/// <param name="StorageClass">The storage class of large objects, such as <c>STANDARD_IA</c>.</param>
/// <param name="Sse">The server-side encryption: <c>AES256</c>, <c>aws:kms</c> or <c>aws:kms:dsse</c>.</param>
/// <param name="SseKmsKeyId">The id, alias or ARN of the KMS key.</param>
internal readonly record struct BucketOptions(string? Addressing = null, string? StorageClass = null, string? Sse = null, string? SseKmsKeyId = null);
