using Tsdb.Model.Files;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Opens an object store by its address.</summary>
internal static class ObjectStores
{
    /// <summary>Opens a directory or S3-compatible storage. Makes no request.</summary>
    /// <exception cref="FormatException">The address is invalid.</exception>
    public static IObjectStore Open(string address, S3Options options, IFileSystem files) => S3Address.TryParse(address) is { } s3
        ? OpenS3(s3, options)
        : new DirectoryStore(
            files,
            LocalDirectory.Parse(
                address,
                $"Use a local directory or S3-compatible storage: s3://bucket/prefix, with {options.OptionPrefix}endpoint for providers other than AWS."));

    // A separate method, because JIT-compiling it loads the SDK.
    private static S3Store OpenS3(S3Address address, S3Options options) => new(address, options);
}
