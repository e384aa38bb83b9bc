using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Server.Access;
using Tsdb.Server.Ruler;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Files;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Storage.Tombstones;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verifying;

/// <summary>Verifies the small files next to the MANIFEST. Used by one thread.</summary>
/// <remarks>A torn final record is not corruption: a server may be writing there.</remarks>
/// <param name="files">The disk; only read.</param>
/// <param name="directory">The data directory.</param>
/// <param name="report">Receives corruption findings.</param>
/// <param name="stats">Receives progress.</param>
internal sealed class RecordVerifier(IFileSystem files, DataDirectory directory, InspectionReport report, VerifyStats stats)
{
    /// <summary>Checks each of these files that exists.</summary>
    public void Verify()
    {
        Check(MetadataFile.Name, (bytes, path) => MetadataFile.Check(bytes, path));
        Check(ExemplarFile.Name, (bytes, path) => ExemplarFile.Check(bytes, path));
        Check(DatabaseFile.Name, (bytes, path) => DatabaseFile.Check(bytes, path));
        Check(DatabaseFile.UnlabeledName, (bytes, path) => DatabaseFile.Check(bytes, path));
        Check(SchemaFile.Name, CheckSchema);
        Check(TombstoneFile.Name, (bytes, path) => CheckTombstones(bytes, path, TombstoneFile.CopyName));
        Check(TombstoneFile.CopyName, (bytes, path) => CheckTombstones(bytes, path, TombstoneFile.Name));
        Check(TokenFile.Name, (bytes, path) => TokenFile.Decode(bytes, path));
        Check(RulesFile.Name, (bytes, path) => RulesFile.Check(bytes, path));
        Check(TenantFile.Name, (bytes, path) => TenantFile.Decode(bytes, path));
        Check(UsageFile.Name, (bytes, path) => UsageFile.Decode(bytes, path));
        Check(DirectoryContent.ShardsName, (bytes, path) => SnapshotShards.Decode(bytes, path));
        Check(Path.GetFileName(directory.TierFile), (bytes, path) => TierFile.Decode(bytes, path));
        Check(PositionFile.Name, (bytes, path) => PositionFile.Decode(bytes, path));
        Check(ActiveQueryFile.Name, CheckQueries);
    }

    private void Check(string name, Action<byte[], string> check)
    {
        string path = Path.Combine(directory.Path, name);
        if (files.FileExists(path))
        {
            report.TryCheck(() => check(ReadAll(path), path));
            stats.Finish(FileKind.Other);
        }
    }

    private byte[] ReadAll(string path)
    {
        byte[] bytes = files.ReadWhole(path);
        stats.Read(bytes.Length);
        return bytes;
    }

    private static void CheckSchema(byte[] bytes, string path)
    {
        if (SchemaFile.FindCorruption(bytes, path) is { } corruption)
        {
            throw corruption;
        }
    }

    // A server writes the two files in sequence, so they may briefly differ. Real corruption persists on a second read.
    private void CheckTombstones(byte[] bytes, string path, string otherName)
    {
        string otherPath = Path.Combine(directory.Path, otherName);
        TombstoneFileContent? other = files.FileExists(otherPath) ? TombstoneFile.Decode(ReadAll(otherPath), otherPath) : null;
        if (TombstoneFile.Decode(bytes, path).CorruptionGiven(other) is not null
            && TombstoneFile.Decode(ReadAll(path), path).CorruptionGiven(other) is { } corruption)
        {
            throw corruption;
        }
    }

    // A server may be writing this file concurrently. Real corruption persists on a second read.
    private void CheckQueries(byte[] bytes, string path)
    {
        if (!ActiveQueryFile.IsHeader(bytes.AsSpan(0, Math.Min(bytes.Length, ActiveQueryFile.HeaderBytes))))
        {
            throw new CorruptionException(path, 0, "the active query file header is invalid");
        }

        for (int slot = 0; ActiveQueryFile.OffsetOf(slot) < bytes.Length; slot++)
        {
            int offset = (int)ActiveQueryFile.OffsetOf(slot);
            if (!ActiveQueryFile.IsIntact(SlotAt(bytes, offset)) && !ActiveQueryFile.IsIntact(SlotAt(ReadAll(path), offset)))
            {
                throw new CorruptionException(path, offset, "the checksum of a query does not match; no data is affected");
            }
        }
    }

    private static ReadOnlySpan<byte> SlotAt(byte[] bytes, int offset) =>
        bytes.AsSpan(Math.Min(offset, bytes.Length), Math.Clamp(bytes.Length - offset, 0, ActiveQueryFile.SlotBytes));
}
