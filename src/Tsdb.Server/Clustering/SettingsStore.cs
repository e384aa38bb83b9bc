using Tsdb.Embedded.Configuration;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Clustering;

/// <summary>Keeps the settings that apply to the data beside it, so that they survive leaving a cluster and a restore. Safe for concurrent use.</summary>
internal sealed partial class SettingsStore(ServerOptions options, IFileSystem files, ILogger<SettingsStore> logger)
{
    private readonly string _path = StateFileTable.Settings.PathIn(options.DataDirectory);
    private readonly Lock _gate = new(); // guards the fields and the file
    private ServerOptions _own = options;
    private ServerOptions? _resolved; // null in a member, which has no settings of its own
    private SettingsFile? _current; // null until it is read
    private volatile bool _hasFailed; // in the last save

    /// <summary>The current content. The same instance is returned until it changes.</summary>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public SettingsFile Current
    {
        get
        {
            lock (_gate)
            {
                return _current ??= Read();
            }
        }
    }

    /// <summary>True if a restart would give this standby a longer retention than it runs with.</summary>
    public bool KeepsMoreAfterRestart
    {
        get
        {
            lock (_gate)
            {
                return _resolved is not null && !_hasFailed && !_resolved.Storage.KeepsAllOf(Preview(_own).Storage);
            }
        }
    }

    /// <summary>Returns the settings that a server outside a cluster would start with now.</summary>
    /// <exception cref="SettingException">A stored value is invalid.</exception>
    public ServerOptions Preview(ServerOptions own) => With(own, InheritedSettings.Choose(own, Current));

    /// <summary>Like <see cref="Preview"/>, and records the result for <see cref="Save"/>.</summary>
    public ServerOptions Resolve(ServerOptions own)
    {
        lock (_gate)
        {
            StoredSetting[] inherited = InheritedSettings.Choose(own, Current);
            ServerOptions effective = With(own, inherited);
            LogDifferences(own, inherited);
            (_own, _resolved) = (own, effective);
            Set(inherited, SharedSettings.Of(effective).Select(entry => new StoredSetting(entry.Key, entry.Values, [])));
            return effective;
        }
    }

    /// <summary>Records and saves the settings of this node's cluster or primary. A primary of release 0.5.0 sends none.</summary>
    public void Adopt(IEnumerable<(string Key, IReadOnlyList<string> Values)> shared)
    {
        lock (_gate)
        {
            if (InheritedSettings.OfCluster(_own, shared) is [_, ..] adopted)
            {
                Set(adopted, Current.Settings);
                TrySave();
            }
        }
    }

    /// <summary>Records that a member has reloaded its own settings, which its cluster overrides as it did the former ones.</summary>
    public void Override(ServerOptions own)
    {
        lock (_gate)
        {
            _own = own;
            Adopt(Current.Settings.Select(entry => (entry.Key, entry.Values)));
        }
    }

    /// <summary>Writes the file if it is outdated. The caller must have the data directory locked.</summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public void Save()
    {
        lock (_gate)
        {
            byte[] content = StoredPolicySetting.Encode(Current);
            if (!content.AsSpan().SequenceEqual(files.TryReadWhole(_path)))
            {
                StateFileTable.Settings.Replace(files, _own.DataDirectory, content);
            }

            _hasFailed = false;
        }
    }

    /// <summary>Like <see cref="Save"/>, but logs a failure: a server with a full disk must still start.</summary>
    public void TrySave()
    {
        try
        {
            Save();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
            {
                LogNotSaved(logger, _path, error.Message);
            }

            _hasFailed = true;
        }
    }

    /// <summary>Repeats a save that has failed.</summary>
    public void RetrySave()
    {
        if (_hasFailed)
        {
            TrySave();
        }
    }

    private static ServerOptions With(ServerOptions own, StoredSetting[] inherited) => inherited.Length == 0 ? own : InheritedSettings.Apply(own, inherited);

    private void Set(IEnumerable<StoredSetting> preferred, IEnumerable<StoredSetting> others) =>
        _current = new SettingsFile([.. preferred.UnionBy(others, entry => entry.Key).OrderBy(entry => entry.Key, StringComparer.Ordinal)]);

    private SettingsFile Read()
    {
        try
        {
            return files.TryReadWhole(_path) is { } bytes ? StoredPolicySetting.Decode(bytes, _path) : new SettingsFile([]);
        }
        catch (CorruptionException)
        {
            return new SettingsFile([]); // the engine reports it, as it does a missing file
        }
    }

    private void LogDifferences(ServerOptions own, StoredSetting[] inherited)
    {
        var reader = new SettingReader(own.Layers);
        foreach (StoredSetting entry in inherited)
        {
            Setting setting = InheritedSettings.Find(entry.Key)!;
            (string given, string stored) = (string.Join(", ", reader.TextsOf(setting)), string.Join(", ", entry.Values));
            if (given != stored)
            {
                LogInherited(logger, setting.Key, setting.Option, given, stored, Settings.InheritSettings.Option);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning,
        "{Setting} ({Option}) is {Own} on this server, but the value {Stored} came with the data and takes precedence. " +
        "To end that, set another value, or start once with {Inherit} false")]
    private static partial void LogInherited(ILogger logger, string setting, string option, string own, string stored, string inherit);

    [LoggerMessage(2, LogLevel.Warning, "Cannot write {Path}, so backups may have outdated settings: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string path, string reason);
}
