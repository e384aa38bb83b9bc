using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Registering;

/// <summary>This node's current registry, persisted in the files TOKENS and TENANTS. Safe for concurrent use.</summary>
internal sealed partial class RegistryStore
{
    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly ILogger _log;
    private readonly Lock _gate = new(); // guards changes
    private volatile Registry _current = new();
    private bool _isUnsaved;
    private (Registry Source, byte[] Content)? _tokenFile; // so that a change of a tenant does not encode all tokens

    /// <summary>Loads the registry from the data directory.</summary>
    /// <exception cref="CorruptionException">A file is missing or corrupt, so permissions are unknown.</exception>
    public RegistryStore(ServerOptions options, IFileSystem files, ILogger<RegistryStore> log)
    {
        (_files, _directory, _log) = (files, options.DataDirectory, log);
        new StateFileVerifier(files, _directory).Require(file => file == StateFileTable.Tokens || file == StateFileTable.Tenants);
        if (TryRead(TokenFile.Name) is { } tokenBytes)
        {
            (IReadOnlyList<AccessToken> tokens, string? signInKey) = TokenFile.Decode(tokenBytes, PathOf(TokenFile.Name));
            _current = _current.With(tokens) with { SignInKey = signInKey };
        }

        if (TryRead(TenantFile.Name) is { } tenantBytes)
        {
            _current = _current with { Tenants = TenantList.Of(TenantFile.Decode(tenantBytes, PathOf(TenantFile.Name))) };
        }
    }

    /// <summary>Raised for each new registry, in order, just before it takes effect.</summary>
    public event Action<Registry>? Changing;

    public Registry Current => _current;

    /// <summary>Changes the registry of a standalone server. The change is durable when this returns.</summary>
    /// <exception cref="UnavailableException">The files cannot be written.</exception>
    public void Change(Func<Registry, Registry> change)
    {
        lock (_gate)
        {
            Registry changed = change(_current);
            Save(changed);
            Publish(changed);
        }
    }

    /// <summary>Applies the registry received from the cluster. It takes effect even if it cannot be saved, so that revoked tokens stop working.</summary>
    public void Adopt(IEnumerable<(string Key, IReadOnlyList<string> Values)> settings)
    {
        lock (_gate)
        {
            try
            {
                Publish(_current.With(settings));
            }
            catch (FormatException error)
            {
                throw new UnavailableException(
                    $"Another node has a token or tenant that this version cannot read ({error.Message}): upgrade this server.", TimeSpan.FromMinutes(1));
            }

            TrySave();
        }
    }

    /// <summary>Retries a save that failed in <see cref="Adopt"/>.</summary>
    public void SaveIfUnsaved()
    {
        lock (_gate)
        {
            if (_isUnsaved)
            {
                TrySave();
            }
        }
    }

    private void Publish(Registry registry)
    {
        Changing?.Invoke(registry);
        _current = registry;
    }

    private void TrySave()
    {
        try
        {
            Save(_current);
            _isUnsaved = false;
        }
        catch (UnavailableException error)
        {
            LogSaveFailed(_log, _isUnsaved ? LogLevel.Debug : LogLevel.Warning, error.Message);
            _isUnsaved = true;
        }
    }

    // Tenants first: a crash in between leaves only a tenant without its token, or a tenant being deleted whose tokens grant no access.
    private void Save(Registry registry)
    {
        try
        {
            Save(TenantFile.Name, TenantFile.EncodeLines(registry.Tenants.Lines), registry.Tenants.Count == 0);
            Save(TokenFile.Name, EncodeTokens(registry), registry is { Tokens.IsEmpty: true, SignInKey: null });
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new UnavailableException($"Cannot save tokens and tenants: {failure.Message}", TimeSpan.FromSeconds(5), failure);
        }
    }

    private byte[] EncodeTokens(Registry registry)
    {
        if (_tokenFile is not var (source, content) || source.Tokens != registry.Tokens || source.SignInKey != registry.SignInKey)
        {
            content = TokenFile.Encode(registry.ListTokens(), registry.SignInKey);
            _tokenFile = (registry, content);
        }

        return content;
    }

    private void Save(string name, byte[] content, bool isEmpty)
    {
        if (TryRead(name) is { } existing ? !existing.AsSpan().SequenceEqual(content) : !isEmpty)
        {
            _files.CreatePrivateDirectory(_directory);
            _files.Replace(PathOf(name), content);
        }

        // This also creates the inventory, because a witness has no engine that would.
        if (_files.FileExists(PathOf(name)))
        {
            InventoryFiles.TryChange(_files, _directory, inventory => inventory.With(name));
        }
    }

    private byte[]? TryRead(string name) => _files.FileExists(PathOf(name)) ? _files.ReadWhole(PathOf(name)) : null;

    private string PathOf(string name) => Path.Combine(_directory, name);

    [LoggerMessage(EventId = 1, Message = "{Reason} The changes are in effect, and saving them will be retried")]
    private static partial void LogSaveFailed(ILogger logger, LogLevel level, string reason);
}
