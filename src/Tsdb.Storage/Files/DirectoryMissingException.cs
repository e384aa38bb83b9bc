namespace Tsdb.Storage.Files;

/// <summary>
/// The data directory, or a file in it, is no longer at the path where it was opened, so writes would be lost. The condition may be temporary.
/// </summary>
/// <param name="path">The directory or file.</param>
internal sealed class DirectoryMissingException(string path) : IOException(
    $"{path} was deleted, moved, replaced or hidden by a mount. Writes are suspended until it is restored; a restart uses whatever is then at that path.")
{
    /// <summary>Returns the exception or its inner exception if it is of this type; otherwise null.</summary>
    public static DirectoryMissingException? FindIn(Exception failure) =>
        failure as DirectoryMissingException ?? failure.InnerException as DirectoryMissingException;
}
