using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>
/// Checkpoint file names in a WAL directory: the 10-digit number of the segment where replay resumes, plus ".checkpoint". The suffix ".tmp" is added while
/// writing, and ".damaged" when corruption is found.
/// </summary>
internal static class CheckpointName
{
    private const string Extension = ".checkpoint";
    private const string TemporaryExtension = ".tmp";
    private const string CorruptExtension = ".damaged";

    public static string PathOf(string directory, long tailSegment) => WalSegmentName.PathOf(directory, tailSegment, Extension);

    /// <summary>The path of a checkpoint while it is being written.</summary>
    public static string TemporaryOf(string path) => path + TemporaryExtension;

    /// <summary>The path where a corrupt checkpoint is quarantined until it is obsolete.</summary>
    public static string QuarantinePathOf(string path) => path + CorruptExtension;

    /// <summary>The tail segments of the checkpoints in a directory, ascending; none when there is no directory.</summary>
    public static List<long> List(IFileSystem files, string directory) => WalSegmentName.List(files, directory, Extension);

    /// <summary>Deletes unfinished checkpoints, and all checkpoints, including corrupt ones, up to and including the given tail segment.</summary>
    public static void DeleteUpTo(IFileSystem files, string directory, long tailSegment)
    {
        foreach (long number in WalSegmentName.List(files, directory, Extension + TemporaryExtension))
        {
            files.DeleteFile(TemporaryOf(PathOf(directory, number)));
        }

        foreach (long number in WalSegmentName.List(files, directory, Extension + CorruptExtension).Where(number => number <= tailSegment))
        {
            files.DeleteFile(QuarantinePathOf(PathOf(directory, number)));
        }

        foreach (long number in List(files, directory).Where(number => number <= tailSegment))
        {
            files.DeleteFile(PathOf(directory, number));
        }
    }
}
