namespace Tsdb.Testing.Files;

/// <summary>A real temporary directory for one test, deleted recursively on disposal.</summary>
public sealed class TemporaryDirectory : IDisposable
{
    /// <summary>Creates an empty directory.</summary>
    public TemporaryDirectory() => Path = Directory.CreateTempSubdirectory("tsdb-test-").FullName;

    /// <summary>The directory's path.</summary>
    public string Path { get; }

    /// <summary>Returns the path of an entry in the directory.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name);

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Path, recursive: true);
}
