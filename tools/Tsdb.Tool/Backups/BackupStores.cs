using Tsdb.Model.Files;

namespace Tsdb.Tool.Backups;

/// <summary>Opens a backup store by its address.</summary>
internal static class BackupStores
{
    private const string Hint =
        "Backups are stored in a local directory or in S3-compatible storage: use s3://bucket/prefix, "
        + "with --endpoint for providers other than AWS.";

    /// <summary>Opens a directory or S3-compatible storage.</summary>
    /// <exception cref="FormatException">The address is invalid.</exception>
    public static IBackupStore Open(string address, S3Options options, IFileSystem files) => S3Address.TryParse(address) is { } s3
        ? new S3Store(S3Client.Create(options), s3)
        : new DirectoryStore(files, LocalDirectory.Parse(address, Hint));
}
