using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Tool.Backups;

/// <summary>Reports on restored access tokens.</summary>
internal static class BackupAccess
{
    /// <summary>Returns a message on whether a server on a restored directory requires the original's tokens.</summary>
    /// <exception cref="CorruptionException">The file TOKENS was corrupt when the backup was made.</exception>
    public static string DescribeRestored(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, TokenFile.Name);
        byte[]? content = files.FileExists(path) ? files.ReadWhole(path) : null;
        if (content is [])
        {
            throw new CorruptionException(
                path, 0, "it was corrupt when the backup was created, so a server will not start. Replace it with a copy, or run tsdb token reset");
        }

        int count = content is null ? 0 : TokenFile.Decode(content, path).Tokens.Count;
        return count > 0
            ? $"Access tokens restored: {count}. Tokens that were revoked after the backup was made are valid again: check tsdb token list."
            : "This backup contains no access tokens: the server had none, or the backup is from release 0.2.0 or earlier. A server on this directory "
                + $"does not require authentication until you copy the original {TokenFile.Name} file into it or run tsdb token create.";
    }
}
