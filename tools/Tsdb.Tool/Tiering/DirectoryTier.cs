using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Tiering;

/// <summary>Opens the storage tier of a data directory, with the credentials of the environment.</summary>
internal static class DirectoryTier
{
    /// <summary>Opens the tier that the directory's file TIER names; null if it has no such file. Makes no request.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public static StorageTier? TryOpen(IFileSystem files, DataDirectory directory) =>
        TierFile.TryRead(files, directory) is { } file ? Open(files, directory, file.Address) : null;

    /// <summary>Opens a tier for a directory. Makes no request.</summary>
    public static StorageTier Open(IFileSystem files, DataDirectory directory, TierAddress address)
    {
        var s3 = new S3Options
        {
            Endpoint = address.Endpoint is { } endpoint ? new Uri(endpoint) : null,
            Region = address.Region,
            Bucket = address.Bucket,
            OptionPrefix = "--tier-",
        };
        var options = new TierOptions(address, _ => ObjectStores.Open(address.Url, s3, files)) { Owner = $"{Environment.MachineName}:{directory.Path}" };
        return new StorageTier(options, files, directory, TimeProvider.System, NullLogger.Instance);
    }

    /// <summary>Returns the error for a directory with tiered blocks and without the file TIER.</summary>
    public static DataFolderException Unknown(DataDirectory directory) => new(
        directory.Path, $"{directory.Path} has tiered blocks, but {directory.TierFile} is missing. A server with --storage-tier-url writes it when it starts.");
}
