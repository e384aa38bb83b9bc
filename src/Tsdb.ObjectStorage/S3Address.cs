namespace Tsdb.ObjectStorage;

/// <summary>A location in S3-compatible storage: <c>s3://bucket</c> or <c>s3://bucket/prefix</c>.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Prefix">The key prefix: empty, or ending in a slash.</param>
internal sealed record S3Address(string Bucket, string Prefix)
{
    private const string Scheme = "s3://";

    /// <summary>Parses an address; null if it is not an S3 address.</summary>
    /// <exception cref="FormatException">It names no bucket.</exception>
    public static S3Address? TryParse(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        string[] parts = text[Scheme.Length..].Split('/', 2);
        string prefix = parts.Length == 1 ? "" : parts[1].Trim('/');
        return parts[0].Length > 0
            ? new S3Address(parts[0], prefix.Length > 0 ? prefix + "/" : "")
            : throw new FormatException($"{text} has no bucket name; expected {Scheme}bucket/prefix.");
    }

    /// <summary>The address without a slash at its end.</summary>
    public override string ToString() => $"{Scheme}{Bucket}/{Prefix}".TrimEnd('/');
}
