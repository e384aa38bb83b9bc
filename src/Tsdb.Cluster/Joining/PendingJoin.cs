using System.Security.Cryptography;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Joining;

/// <summary>Records a join from before its first request until the node knows its cluster, so that a crash in between can only be followed by a join.</summary>
/// <remarks>The file is <c>cluster/joining</c> (authoritative: docs/formats/cluster.md#cluster-directory).</remarks>
/// <param name="files">The file system.</param>
/// <param name="dataDirectory">The data directory.</param>
internal sealed class PendingJoin(IFileSystem files, string dataDirectory)
{
    private const string FileName = "joining";
    private const int Version = 1;
    private const int NonceDigits = 32;

    private readonly ClusterDirectory _folder = new(files, dataDirectory);

    public bool Exists => files.FileExists(_folder.PathOf(FileName));

    /// <summary>The node that the join began with, if there is one.</summary>
    public Uri[] Seeds => Fields is [_, var url] && Uri.TryCreate(url, UriKind.Absolute, out Uri? seed) ? [seed] : [];

    // The fields after the version; none if the file has another version.
    private string[] Fields => _folder.TryRead(FileName)?.TrimEnd().Split(' ') is [var version, .. var fields] && version == $"{Version}" ? fields : [];

    /// <summary>Records the join, and runs its request. A first attempt that fails leaves no files.</summary>
    /// <param name="seed">The node to ask.</param>
    /// <param name="request">Takes a nonce that is the same in every attempt, with which a used join token is accepted again.</param>
    public async Task<T> RunAsync<T>(Uri seed, Func<string, Task<T>> request)
    {
        bool isFirst = !Exists;
        string[] created = [.. new[] { _folder.Path, dataDirectory }.Where(path => !files.DirectoryExists(path))];
        string nonce = Fields is [var stored, _] ? stored : RandomNumberGenerator.GetHexString(NonceDigits, lowercase: true);
        _folder.Write(FileName, $"{Version} {nonce} {seed}\n");
        try
        {
            return await request(nonce).ConfigureAwait(false);
        }
        catch (ClusterException) when (isFirst)
        {
            End();
            foreach (string directory in created.Where(path => files.List(path).Count == 0))
            {
                files.DeleteDirectory(directory);
            }

            throw;
        }
    }

    /// <summary>Deletes the record, if there is one.</summary>
    public void End()
    {
        if (Exists)
        {
            files.DeleteFile(_folder.PathOf(FileName));
            files.SyncDirectory(_folder.Path);
        }
    }
}
