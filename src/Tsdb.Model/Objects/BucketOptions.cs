namespace Tsdb.Model.Objects;

/// <summary>How an S3 bucket is addressed, and how it stores new objects (docs/operating/backup.md#s3-configuration). Null selects the default.</summary>
/// <param name="Addressing"><c>path</c> or <c>virtual</c>.</param>
/// <param name="StorageClass">The storage class of blocks and of backup parts, such as <c>STANDARD_IA</c>.</param>
/// <param name="Sse">The server-side encryption: <c>AES256</c>, <c>aws:kms</c> or <c>aws:kms:dsse</c>.</param>
/// <param name="SseKmsKeyId">The id, alias or ARN of the KMS key.</param>
internal readonly record struct BucketOptions(string? Addressing = null, string? StorageClass = null, string? Sse = null, string? SseKmsKeyId = null)
{
    /// <summary>Describes the valid values of <see cref="Addressing"/>.</summary>
    public const string AddressingRange = "path or virtual";

    /// <summary>Describes the valid values of <see cref="StorageClass"/>.</summary>
    public const string StorageClassRange = "a class that can be read immediately, such as STANDARD_IA or GLACIER_IR";

    /// <summary>Describes the valid values of <see cref="Sse"/>.</summary>
    public const string SseRange = "AES256, aws:kms or aws:kms:dsse";

    /// <summary>Describes the valid values of <see cref="SseKmsKeyId"/>.</summary>
    public const string KeyIdRange = "the id, alias or ARN of a key";

    public static bool IsAddressing(string text) => text is "path" or "virtual";

    /// <summary>Accepts unknown names, because each provider has its own.</summary>
    public static bool IsStorageClass(string text) => IsName(text) && text.ToUpperInvariant() is not ("GLACIER" or "DEEP_ARCHIVE");

    public static bool IsSse(string text) => text is "AES256" or "aws:kms" or "aws:kms:dsse";

    /// <summary>Returns true for printable ASCII without spaces, which a header can carry.</summary>
    public static bool IsName(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    /// <summary>Describes the first invalid value; null if there is none.</summary>
    /// <param name="prefix">The start of the options' names, such as <c>--tier-</c>.</param>
    public string? FindError(string prefix) => this switch
    {
        { Addressing: { } text } when !IsAddressing(text) => $"{prefix}addressing must be {AddressingRange}.",
        { StorageClass: { } text } when !IsStorageClass(text) => $"{prefix}storage-class must be {StorageClassRange}.",
        { Sse: { } text } when !IsSse(text) => $"{prefix}sse must be {SseRange}.",
        { SseKmsKeyId: { } text } when !IsName(text) => $"{prefix}sse-kms-key-id must be {KeyIdRange}.",
        { SseKmsKeyId: not null, Sse: null or "AES256" } => $"{prefix}sse-kms-key-id requires {prefix}sse aws:kms or aws:kms:dsse.",
        _ => null,
    };
}
