using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>
/// The checksums of the files in <c>cluster/</c> (docs/formats/cluster.md#cluster-directory). Each method throws <see cref="CorruptionException"/> on a
/// mismatch.
/// </summary>
internal static class ClusterFormats
{
    private const int FirstRoleVersionWithChecksum = 3;
    private const int StartupMembersWithoutChecksum = 5;

    /// <summary>Reads <c>role.json</c>. The version may be what is corrupt, so a checksum is verified wherever there is one.</summary>
    public static T DecodeRole<T>(ReadOnlySpan<byte> bytes, string path, Func<JsonElement, T> read) => ChecksummedJson.Decode(
        bytes, path, read, root => !root.TryGetProperty("checksum", out _) && root.GetProperty("version").GetInt32() != FirstRoleVersionWithChecksum);

    /// <summary>Reads <c>startup.json</c>.</summary>
    public static T DecodeStartup<T>(ReadOnlySpan<byte> bytes, string path, Func<JsonElement, T> read) =>
        ChecksummedJson.Decode(bytes, path, read, IsEarlierStartup);

    /// <summary>True for the <c>startup.json</c> of release 0.3.0. Members are counted, because the checksum's name may be what is corrupt.</summary>
    public static bool IsEarlierStartup(JsonElement root) => root.GetPropertyCount() <= StartupMembersWithoutChecksum;

    /// <summary>Returns the content of a file that ends with its CRC-32C.</summary>
    public static ReadOnlySpan<byte> UnwrapCrc(ReadOnlySpan<byte> bytes, string path) =>
        bytes.Length - sizeof(uint) is var end && end > 0 && BinaryPrimitives.ReadUInt32LittleEndian(bytes[end..]) == Castagnoli.Compute(bytes[..end])
            ? bytes[..end]
            : throw new CorruptionException(path, Math.Max(end, 0), "the checksum does not match");

    /// <summary>Returns the content of a file that starts with its SHA-256.</summary>
    public static ReadOnlySpan<byte> UnwrapSha256(ReadOnlySpan<byte> bytes, string path) =>
        bytes.Length > SHA256.HashSizeInBytes && bytes.StartsWith(SHA256.HashData(bytes[SHA256.HashSizeInBytes..]))
            ? bytes[SHA256.HashSizeInBytes..]
            : throw new CorruptionException(path, 0, "the checksum does not match");
}
