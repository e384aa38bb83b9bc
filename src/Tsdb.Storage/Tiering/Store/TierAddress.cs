using System.Text.Json;
using Tsdb.Model.Objects;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>What opening a storage tier takes, except for the credentials.</summary>
/// <param name="Url"><c>s3://bucket/prefix</c>, or a directory.</param>
/// <param name="Endpoint">The URL of an S3-compatible service; null for the default.</param>
/// <param name="Region">The bucket's region; null for the default.</param>
/// <param name="Bucket">Addressing, storage class and encryption. Addresses that differ only in these name the same objects.</param>
internal sealed record TierAddress(string Url, string? Endpoint = null, string? Region = null, BucketOptions Bucket = default)
{
    /// <summary>Reads the address from the members of the file <c>TIER</c>.</summary>
    public static TierAddress Read(JsonElement root)
    {
        var bucket = new BucketOptions(Optional("addressing"), Optional("storageClass"), Optional("sse"), Optional("sseKmsKeyId"));
        return new TierAddress(root.GetProperty("url"u8).GetString()!, Optional("endpoint"), Optional("region"), bucket);

        string? Optional(string name) => root.TryGetProperty(name, out JsonElement member) ? member.GetString() : null;
    }

    /// <summary>Writes the address as members of the current object.</summary>
    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("url"u8, Url);
        json.WriteString("endpoint"u8, Endpoint);
        json.WriteString("region"u8, Region);
        Optional("addressing", Bucket.Addressing);
        Optional("storageClass", Bucket.StorageClass);
        Optional("sse", Bucket.Sse);
        Optional("sseKmsKeyId", Bucket.SseKmsKeyId);

        void Optional(string name, string? value)
        {
            if (value is not null)
            {
                json.WriteString(name, value);
            }
        }
    }
}
