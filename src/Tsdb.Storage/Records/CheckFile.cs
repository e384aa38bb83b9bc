using System.Buffers.Binary;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Records;

/// <summary>
/// The file <c>NAME.check</c>, which reveals what the format of <c>NAME</c> cannot, such as truncation (docs/formats/state-files.md#check-files). Not
/// thread-safe.
/// </summary>
/// <remarks>
/// It is written after the data is durable, and removed before the data is replaced. So it needs no fsync, and never claims too much: after a power loss or on
/// a full disk it is merely outdated or invalid, and an invalid one is ignored.
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="checkedPath">The file that it describes.</param>
internal sealed class CheckFile(IFileSystem files, string checkedPath) : IDisposable
{
    public const string Extension = ".check";

    private const ulong Magic = 0x4B434843_42445354; // "TSDBCHCK"
    private const uint Version = 1;
    private const int VersionOffset = 8;
    private const int IdOffset = 12;
    private const int LengthOffset = 20;
    private const int CrcOffset = 28;
    private const int FileBytes = 32;

    private IWritableFile? _file;

    /// <summary>Reads the check of a file; null if there is no valid one.</summary>
    public static FileCheck? TryRead(IFileSystem files, string checkedPath)
    {
        if (files.TryReadWhole(checkedPath + Extension) is not { Length: FileBytes } bytes)
        {
            return null;
        }

        var check = new FileCheck(
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(IdOffset)), BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(LengthOffset)));
        return Encode(check, stackalloc byte[FileBytes]).SequenceEqual(bytes) ? check : null;
    }

    /// <summary>Durably removes the check of a file, which must not be open.</summary>
    public static void Delete(IFileSystem files, string checkedPath)
    {
        if (files.FileExists(checkedPath + Extension))
        {
            files.DeleteFile(checkedPath + Extension);
            files.SyncDirectory(Path.GetDirectoryName(checkedPath)!);
        }
    }

    /// <summary>Stores the check of a file once.</summary>
    public static void Write(IFileSystem files, string checkedPath, FileCheck check)
    {
        using var file = new CheckFile(files, checkedPath);
        file.Write(check);
    }

    /// <summary>Overwrites the check, and keeps the file open for the next one.</summary>
    public void Write(FileCheck check)
    {
        try
        {
            _file ??= files.FileExists(checkedPath + Extension) ? files.OpenForWriting(checkedPath + Extension) : files.CreateFile(checkedPath + Extension);
            _file.Write(0, Encode(check, stackalloc byte[FileBytes]));
        }
        catch (IOException)
        {
            Dispose(); // the data is durable, so its write must not fail; the next one tries again
        }
    }

    /// <summary>Closes the file until the next write.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private static Span<byte> Encode(FileCheck check, Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[VersionOffset..], Version);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[IdOffset..], check.Id);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LengthOffset..], check.LengthBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[CrcOffset..], Castagnoli.Compute(bytes[..CrcOffset]));
        return bytes;
    }
}
