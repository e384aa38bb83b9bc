using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Tracks the database and retention policy of the lines being read: those of the request, or those that a dump names. Not thread-safe.</summary>
/// <remarks>
/// A dump declares the policies that it names, or their lines would overwrite each other. In a database without declared policies, <c>autogen</c> becomes the
/// base policy if the DDL lists it, and otherwise the first policy named does.
/// </remarks>
internal sealed class LineContext
{
    /// <summary>The maximum number of databases in a report, and of policies that a request declares.</summary>
    public const int MaxNames = 1000;

    private readonly List<(string Database, string Policy, bool IsDefault)> _listed = []; // by the DDL, and not yet declared
    private readonly Dictionary<string, DatabaseSchema> _schemas = []; // including the declarations
    private readonly List<SchemaChange> _declarations = [];
    private List<string> _databases = [];
    private CacheScope _scope = CacheScope.None;
    private ISchemaCatalog? _catalog;
    private bool _takesDatabases;
    private bool _takesPolicies;
    private string _database = "";
    private string? _requestedPolicy;
    private string? _commentedLabel; // of the policy that a comment has selected

    /// <summary>The databases that the body has named.</summary>
    public IReadOnlyList<string> Databases => _databases.Count == 0 ? (IReadOnlyList<string>)[] : _databases;

    /// <summary>True if <see cref="Declarations"/> has returned any.</summary>
    public bool HasDeclarations => _declarations.Count > 0;

    /// <summary>Starts a request.</summary>
    public void Begin(LineProtocolRequest request, ISchemaCatalog? catalog)
    {
        (_catalog, _database, _requestedPolicy, _commentedLabel) = (catalog, request.DatabaseLabel ?? "", request.RetentionPolicy, null);
        _takesDatabases = request.TakesDatabasesFromComments && _database.Length == 0;
        _takesPolicies = request.TakesPoliciesFromComments && string.IsNullOrEmpty(_requestedPolicy) && catalog is not null;
        _databases = _databases.Count == 0 ? _databases : [];
        _listed.Clear();
        _schemas.Clear();
        _declarations.Clear();
    }

    /// <summary>Returns the scope of the next lines, according to the catalog as it is now.</summary>
    public CacheScope CurrentScope()
    {
        long generation = _catalog?.Generation ?? 0; // first, so that a concurrent change invalidates the scope
        string label = _commentedLabel ?? _catalog?.PolicyLabel(_database, _requestedPolicy) ?? "";
        return (_scope.Database, _scope.Policy, _scope.Generation) == (_database, label, generation) ? _scope : _scope = new(_database, label, generation);
    }

    /// <summary>Applies a line that is not a point, and returns true if it is a context comment or a statement.</summary>
    public bool TryApply(ReadOnlySpan<byte> line, out LineFault fault)
    {
        fault = LineFault.None;
        if (ContextComment.TryRead(line, ContextComment.Database) is { } database)
        {
            (_database, _commentedLabel) = (Resolve(database), null);
        }
        else if (_takesPolicies && ContextComment.TryRead(line, ContextComment.Policy) is { } policy)
        {
            DeclareListed();
            PolicyEntry? entry = Declare(_database, policy);
            (_commentedLabel, fault) = (entry?.Label ?? policy, entry is null ? LineFault.TooManyPolicies : LineFault.None);
        }
        else if (DefinitionStatement.TryRead(line) is var (created, listed))
        {
            fault = List(Resolve(created), listed, isDefault: false);
        }
        else if (DefinitionStatement.TryReadDefault(line) is var (owner, chosen))
        {
            fault = List(Resolve(owner), chosen, isDefault: true);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Returns the policies to add to the catalog, once the body has been read.</summary>
    public IReadOnlyList<SchemaChange> Declarations()
    {
        DeclareListed();
        return _declarations.Count == 0 ? Array.Empty<SchemaChange>() : _declarations.ToArray();
    }

    // The request's own database takes precedence over those in the body.
    private string Resolve(string database)
    {
        if (_takesDatabases && _databases.Count < MaxNames && !_databases.Contains(database))
        {
            _databases.Add(database);
        }

        return _takesDatabases ? database : _database;
    }

    private LineFault List(string database, string? policy, bool isDefault)
    {
        if (!_takesPolicies || policy is null)
        {
            return LineFault.None;
        }

        if (_listed.Count + _declarations.Count >= MaxNames)
        {
            return LineFault.TooManyPolicies;
        }

        _listed.Insert(policy == PolicyEntry.Autogen.Name && !isDefault ? 0 : _listed.Count, (database, policy, isDefault));
        return LineFault.None;
    }

    private void DeclareListed()
    {
        foreach ((string database, string policy, _) in _listed)
        {
            Declare(database, policy);
        }

        _listed.Clear();
    }

    // Returns null if the policy is new and the request has declared too many.
    private PolicyEntry? Declare(string database, string policy)
    {
        DatabaseSchema schema = _schemas.GetValueOrDefault(database) ?? _catalog!.ReadCached(database);
        if (schema.DeclaredPolicies.TryGetValue(policy, out PolicyEntry? entry) || _declarations.Count == MaxNames)
        {
            return entry;
        }

        bool isFirst = schema.DeclaredPolicies.IsEmpty;
        bool isDefault = _listed.Find(listed => listed.IsDefault && listed.Database == database).Policy is { } chosen
            && _catalog!.ReadCached(database).DeclaredPolicies.IsEmpty ? policy == chosen : isFirst;
        entry = PolicyEntry.Autogen with { Name = policy, IsDefault = isDefault, IsBase = isFirst, Position = isFirst ? 0 : schema.Policies[^1].Position + 1 };
        _schemas[database] = schema.With(entry);
        _declarations.Add(new SchemaChange(database, entry));
        return entry;
    }
}
