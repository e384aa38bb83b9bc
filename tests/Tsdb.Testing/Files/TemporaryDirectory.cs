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

    /// <summary>Copies a directory recursively, without its lock files.</summary>
    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from).Where(file => !file.EndsWith("lock", StringComparison.OrdinalIgnoreCase)))
        {
            File.Copy(file, Target(file));
        }

        Array.ForEach(Directory.GetDirectories(from), directory => Copy(directory, Target(directory)));

        string Target(string entry) => System.IO.Path.Combine(to, System.IO.Path.GetFileName(entry));
    }

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(Path, recursive: true);
}
