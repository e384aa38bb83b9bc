using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Access.Registering;

/// <summary>The registry as it holds at this server, and in its files TOKENS and TENANTS. Safe for concurrent use.</summary>
internal sealed partial class RegistryStore
{
    private readonly IFileSystem _files;
    private readonly string _folder;
    private readonly ILogger _log;
    private readonly Lock _gate = new(); // guards changes
    private volatile Registry _current = new();
    private bool _isUnsaved;

    /// <summary>Reads the data folder's.</summary>
    /// <exception cref="CorruptionException">A file is damaged, and nobody can say any more who may do what.</exception>
    public RegistryStore(ServerOptions options, IFileSystem files, ILogger<RegistryStore> log)
    {
        (_files, _folder, _log) = (files, options.DataDirectory, log);
        if (TryRead(TokenFile.Name) is { } tokenBytes)
        {
            (IReadOnlyList<AccessToken> tokens, string? signInKey) = TokenFile.Decode(tokenBytes, PathOf(TokenFile.Name));
            _current = _current.With(tokens) with { SignInKey = signInKey };
        }

        if (TryRead(TenantFile.Name) is { } tenantBytes)
        {
            _current = _current.With(TenantFile.Decode(tenantBytes, PathOf(TenantFile.Name)));
        }
    }

    /// <summary>Raised with each new registry, in their order, just before it holds.</summary>
    public event Action<Registry>? Changing;

    /// <summary>What holds now.</summary>
    public Registry Current => _current;

    /// <summary>Changes that of a server that decides alone; it is on disk when this returns.</summary>
    /// <exception cref="UnavailableException">The disk refuses.</exception>
    public void Change(Func<Registry, Registry> change)
    {
        lock (_gate)
        {
            Registry changed = change(_current);
            Save(changed);
            Publish(changed);
        }
    }

    /// <summary>Takes over what other servers have. It holds even where the disk refuses it: a revoked token must end there, too.</summary>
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
                    $"Other servers have a token or tenant that this version cannot read ({error.Message}): upgrade this server.", TimeSpan.FromMinutes(1));
            }

            TrySave();
        }
    }

    /// <summary>Writes what the disk refused when it was taken over.</summary>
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
        catch (UnavailableException refusal)
        {
            LogUnsaved(_log, _isUnsaved ? LogLevel.Debug : LogLevel.Warning, refusal.Message);
            _isUnsaved = true;
        }
    }

    // Tenants first: a crash in between leaves one without its token, or one that is being deleted with tokens that open nothing.
    private void Save(Registry registry)
    {
        try
        {
            Save(TenantFile.Name, TenantFile.Encode(registry.Tenants.Values), registry.Tenants.IsEmpty);
            Save(TokenFile.Name, TokenFile.Encode(registry.ListTokens(), registry.SignInKey), registry is { Tokens.IsEmpty: true, SignInKey: null });
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new UnavailableException($"Tokens and tenants cannot be written: {failure.Message}", TimeSpan.FromSeconds(5), failure);
        }
    }

    private void Save(string name, byte[] content, bool isEmpty)
    {
        if (TryRead(name) is { } present ? !present.AsSpan().SequenceEqual(content) : !isEmpty)
        {
            _files.CreatePrivateDirectory(_folder);
            _files.Replace(PathOf(name), content);
        }
    }

    private byte[]? TryRead(string name) => _files.FileExists(PathOf(name)) ? _files.ReadWhole(PathOf(name)) : null;

    private string PathOf(string name) => Path.Combine(_folder, name);

    [LoggerMessage(EventId = 1, Message = "{Reason} They hold all the same, and are written as soon as the disk allows")]
    private static partial void LogUnsaved(ILogger logger, LogLevel level, string reason);
}
