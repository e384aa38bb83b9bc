namespace Tsdb.Testing.Processes;

/// <summary>A running server, in this process or in its own.</summary>
public interface ITestServer : IAsyncDisposable
{
    HttpClient Client { get; }

    /// <summary>Its log so far.</summary>
    string Output { get; }
}
