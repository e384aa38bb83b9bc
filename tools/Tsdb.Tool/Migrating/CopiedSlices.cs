using Tsdb.Model.Hashing;

namespace Tsdb.Tool.Migrating;

/// <summary>The resume state: an empty file for each slice that the target has acknowledged. Safe for concurrent use.</summary>
/// <remarks>It only saves work. If it is stale, because a server at the same address was replaced, the comparison copies the slices again.</remarks>
/// <param name="parent">The state directory of all imports.</param>
/// <param name="identity">The source, the target and the options.</param>
internal sealed class CopiedSlices(DirectoryInfo parent, string identity)
{
    private readonly string _directory = Path.Combine(parent.FullName, Hash(identity));

    /// <summary>Returns true if the slice was copied when it had this number of values.</summary>
    public bool Contains(Slice slice, long values) => File.Exists(PathOf(slice, values));

    public void Add(Slice slice, long values)
    {
        Directory.CreateDirectory(_directory);
        File.WriteAllBytes(PathOf(slice, values), []);
    }

    public void Clear()
    {
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static string Hash(string text) => Convert.ToHexStringLower(PortableSha256.OfText(text));

    private string PathOf(Slice slice, long values) => Path.Combine(_directory, Hash($"{values} {slice.From}"));
}
