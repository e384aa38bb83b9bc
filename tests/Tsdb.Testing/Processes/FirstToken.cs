namespace Tsdb.Testing.Processes;

/// <summary>Does what a script does to create the first access token of a server.</summary>
public static class FirstToken
{
    private const string Header = "X-Tsdb-Bootstrap-Secret";

    /// <summary>Makes a client send the bootstrap secret of a server that is ready. Does nothing if there is none, as after the first token.</summary>
    public static void Allow(HttpClient client, string dataDirectory)
    {
        string file = Path.Combine(dataDirectory, "BOOTSTRAP_SECRET");
        if (File.Exists(file))
        {
            client.DefaultRequestHeaders.Remove(Header);
            client.DefaultRequestHeaders.Add(Header, File.ReadAllText(file).Trim());
        }
    }
}
