using System.Globalization;
using System.Security.Cryptography;

namespace Tsdb.Tool.Sending;

/// <summary>
/// The resume state of an import: how many lines of a file the server has acknowledged. A modified file starts over. Safe for concurrent use.
/// </summary>
internal sealed class ImportProgress
{
    private readonly Lock _gate = new();
    private readonly SortedSet<long> _inFlight = []; // guarded by _gate: the first lines of the chunks in flight
    private readonly FileInfo _file;
    private long _end; // guarded by _gate: of the last chunk that was sent
    private long _savedLines; // guarded by _gate

    private ImportProgress(FileInfo stateFile, long lines)
    {
        _file = stateFile;
        Lines = _savedLines = _end = lines;
    }

    /// <summary>The lines that an earlier import has sent.</summary>
    public long Lines { get; }

    /// <summary>Loads or creates the state for a file.</summary>
    /// <param name="directory">The state directory; created on first write.</param>
    /// <param name="file">The file.</param>
    /// <param name="server">Where it is sent to.</param>
    /// <param name="settings">The parse options, which are part of the import's identity.</param>
    public static ImportProgress Of(DirectoryInfo directory, FileInfo file, Uri server, string settings)
    {
        string identity = string.Create(CultureInfo.InvariantCulture, $"{file.FullName}\n{file.Length}\n{file.LastWriteTimeUtc.Ticks}\n{server}\n{settings}");
        var stateFile = new FileInfo(Path.Combine(directory.FullName, Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(identity)))));
        if (!stateFile.Exists)
        {
            return new ImportProgress(stateFile, 0);
        }

        using StreamReader text = stateFile.OpenText();
        return new ImportProgress(stateFile, long.TryParse(text.ReadLine(), NumberStyles.None, CultureInfo.InvariantCulture, out long lines) ? lines : 0);
    }

    /// <summary>Loads the states of files that are sent in order. If one starts over, so do those after it, since they may correct its samples.</summary>
    public static List<ImportProgress> Of(DirectoryInfo directory, IEnumerable<string> files, Uri server, string settings, bool startsOver)
    {
        var states = new List<ImportProgress>();
        foreach (string file in files)
        {
            ImportProgress state = Of(directory, new FileInfo(file), server, settings + states.LastOrDefault()?._file.Name);
            startsOver |= state.Lines == 0;
            if (startsOver)
            {
                state.Delete();
            }

            states.Add(startsOver ? new ImportProgress(state._file, 0) : state);
        }

        return states;
    }

    /// <summary>The default state directory.</summary>
    public static DirectoryInfo DefaultDirectory()
    {
        string data = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        return new DirectoryInfo(Path.Combine(data.Length > 0 ? data : Path.GetTempPath(), "tsdb", "imports"));
    }

    /// <summary>Records that lines are about to be sent. Chunks must come in file order.</summary>
    public void AddInFlight(long linesBefore, long linesAfter)
    {
        lock (_gate)
        {
            _inFlight.Add(linesBefore);
            _end = linesAfter;
        }
    }

    /// <summary>Records that a chunk was acknowledged.</summary>
    public void Acknowledge(long linesBefore)
    {
        lock (_gate)
        {
            _inFlight.Remove(linesBefore);
            long acknowledged = _inFlight.Count > 0 ? _inFlight.Min : _end;
            if (acknowledged > _savedLines)
            {
                _savedLines = acknowledged;
                Save(acknowledged);
            }
        }
    }

    /// <summary>Deletes the state, so that the next import starts over.</summary>
    public void Delete()
    {
        if (_file.Directory!.Exists)
        {
            _file.Delete();
        }
    }

    private void Save(long lines)
    {
        _file.Directory!.Create();
        var next = new FileInfo(_file.FullName + ".new");
        using (StreamWriter text = next.CreateText())
        {
            text.WriteLine(lines.ToString(CultureInfo.InvariantCulture));
        }

        next.MoveTo(_file.FullName, overwrite: true);
    }
}
