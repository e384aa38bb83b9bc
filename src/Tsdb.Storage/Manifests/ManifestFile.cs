using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Manifests;

/// <summary>Encodes the on-disk MANIFEST: a header followed by records (docs/formats/blocks.md#manifest).</summary>
internal static class ManifestFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "MANIFEST";

    /// <summary>The newest version that this release reads.</summary>
    public const ManifestVersion Newest = ManifestVersion.Rows;

    private const ulong Magic = 0x494E414D_42445354; // "TSDBMANI"

    /// <summary>Encodes a MANIFEST with a single edit.</summary>
    public static byte[] Encode(ManifestEdit edit) =>
        [.. RecordFormat.EncodeHeader(Magic, Math.Max(1, (uint)edit.Version)), .. ManifestRecord.Encode(edit, RecordFormat.HeaderBytes)];

    /// <summary>Reads a MANIFEST's bytes.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="lengthBytes">The length up to the end of the last complete record; the rest is a torn write.</param>
    /// <exception cref="CorruptionException">A record other than the last is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static ManifestState Decode(ReadOnlySpan<byte> bytes, string path, out int lengthBytes)
    {
        ManifestState state = ManifestState.Empty with
        {
            Version = ReadVersion(bytes, path) ?? throw new CorruptionException(path, 0, "the MANIFEST header is missing or invalid"),
        };
        lengthBytes = RecordFormat.HeaderBytes;
        while (RecordFormat.TryGetPayload(bytes, lengthBytes, out ReadOnlySpan<byte> payload))
        {
            state = Apply(state, payload, path, lengthBytes);
            lengthBytes += RecordFormat.RecordHeaderBytes + payload.Length;
        }

        if (RecordFormat.FindRecord(bytes, lengthBytes + 1) is { } next)
        {
            throw new CorruptionException(
                path, lengthBytes, $"this record is invalid and another follows at byte {next}, so the file does not determine which blocks are live");
        }

        return state;
    }

    /// <summary>Returns the version of a file; null if the header is invalid.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static ManifestVersion? ReadVersion(ReadOnlySpan<byte> bytes, string path) =>
        RecordFormat.HasHeader(bytes, Magic, (uint)Newest, path) ? (ManifestVersion)Math.Max(1, RecordFormat.VersionOf(bytes)) : null;

    private static ManifestState Apply(ManifestState state, ReadOnlySpan<byte> payload, string path, int offset)
    {
        if (!ManifestRecord.TryDecode(payload, out ManifestEdit? edit))
        {
            throw new CorruptionException(path, offset, "the checksum matches but the record is not a valid MANIFEST edit");
        }

        try
        {
            return state.With(edit);
        }
        catch (ArgumentException error)
        {
            throw new CorruptionException(path, offset, $"the record contradicts earlier records: {error.Message}");
        }
    }
}
