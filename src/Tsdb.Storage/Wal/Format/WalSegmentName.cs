using System.Globalization;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Wal.Format;

/// <summary>
/// WAL file names. A segment has 10 digits and ".log", so that names sort by number. A spare file has its former segment number and ".spare". Other files in
/// the directory are ignored.
/// </summary>
internal static class WalSegmentName
{
    private const string Extension = ".log";
    private const string SpareExtension = ".spare";
    private const int Digits = 10;

    public static string PathOf(string directory, long number) => PathOf(directory, number, Extension);

    /// <summary>The path of the spare file recycled from a segment.</summary>
    public static string SparePathOf(string directory, long formerNumber) => PathOf(directory, formerNumber, SpareExtension);

    /// <summary>The numbers of the segments in a directory, ascending; none when there is no directory.</summary>
    public static List<long> List(IFileSystem files, string directory) => List(files, directory, Extension);

    /// <summary>The former numbers of the spare files in a directory, ascending.</summary>
    public static List<long> ListSpares(IFileSystem files, string directory) => List(files, directory, SpareExtension);

    /// <summary>The path of any numbered file in a WAL directory.</summary>
    public static string PathOf(string directory, long number, string extension) =>
        Path.Combine(directory, number.ToString("D10", CultureInfo.InvariantCulture) + extension);

    /// <summary>The numbers of the files with an extension, ascending.</summary>
    public static List<long> List(IFileSystem files, string directory, string extension)
    {
        var numbers = new List<long>();
        if (!files.DirectoryExists(directory))
        {
            return numbers;
        }

        foreach (string name in files.List(directory))
        {
            if (name.Length == Digits + extension.Length
                && name.EndsWith(extension, StringComparison.Ordinal)
                && long.TryParse(name.AsSpan(0, Digits), NumberStyles.None, CultureInfo.InvariantCulture, out long number))
            {
                numbers.Add(number);
            }
        }

        numbers.Sort();
        return numbers;
    }
}
