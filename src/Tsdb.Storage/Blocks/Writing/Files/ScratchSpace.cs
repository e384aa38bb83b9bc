using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Writing.Files;

/// <summary>Temporary files for the data that a block writer needs later but cannot keep in memory. Not thread-safe.</summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The block's temporary directory, which startup removes after a crash.</param>
internal sealed class ScratchSpace(IFileSystem files, string directory) : IDisposable
{
    private readonly List<ScratchFile> _scratch = [];

    /// <summary>Creates a scratch file owned by this instance.</summary>
    public ScratchFile Create()
    {
        var file = new ScratchFile(files, Path.Combine(directory, $"scratch-{_scratch.Count}"));
        _scratch.Add(file);
        return file;
    }

    /// <summary>Deletes all files, which must no longer be in use.</summary>
    public void Clear()
    {
        _scratch.ForEach(file => file.Delete());
        _scratch.Clear();
    }

    /// <summary>Closes the files. Any that <see cref="Clear"/> did not delete are removed with the directory.</summary>
    public void Dispose() => _scratch.ForEach(file => file.Dispose());
}
