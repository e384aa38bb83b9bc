namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>How the server and <c>tsdb token create</c> exchange the secret that proves access to the data directory.</summary>
internal static class BootstrapSecret
{
    /// <summary>The file in the data directory: one line with the secret.</summary>
    public const string FileName = "BOOTSTRAP_SECRET";

    /// <summary>The prefix of every bootstrap secret.</summary>
    public const string Prefix = "tsdb_bootstrap_";

    /// <summary>The request header with the secret.</summary>
    public const string Header = "X-Tsdb-Bootstrap-Secret";

    /// <summary>The response header with the file's absolute path, percent-encoded.</summary>
    public const string PathHeader = "X-Tsdb-Bootstrap-File";
}
