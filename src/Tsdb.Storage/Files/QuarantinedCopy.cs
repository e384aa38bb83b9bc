using System.Globalization;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>Keeps a corrupt file for inspection before it is rewritten.</summary>
internal static class QuarantinedCopy
{
    /// <summary>The name under which a repair lists the losses that it accepted.</summary>
    public const string Losses = "LOSSES";

    /// <summary>Writes the bytes to the quarantine directory, under the file's name and the first free number, and returns that path.</summary>
    public static string Save(IFileSystem files, DataDirectory directory, string name, byte[] bytes)
    {
        files.CreateDirectory(directory.Quarantine);
        int number = 1;
        string path;
        do
        {
            path = Path.Combine(directory.Quarantine, string.Create(CultureInfo.InvariantCulture, $"{name}-{number++}"));
        }
        while (files.FileExists(path));

        using IWritableFile copy = files.CreateFile(path);
        copy.Write(0, bytes);
        copy.Sync();
        return path;
    }
}
