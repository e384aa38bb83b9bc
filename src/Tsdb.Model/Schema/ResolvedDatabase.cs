namespace Tsdb.Model.Schema;

/// <summary>What the name of a database means in a data directory. <see cref="DatabaseResolver"/> creates it.</summary>
/// <param name="Name">The name; empty for none.</param>
/// <param name="IsShared">True if its series have no label of their own, and are those of the other shared databases too.</param>
internal sealed record ResolvedDatabase(string Name, bool IsShared)
{
    private static readonly ResolvedDatabase Unlabeled = new("", IsShared: false);

    /// <summary>The default database of a unified directory, for a request without a name.</summary>
    public static ResolvedDatabase UnifiedDefault { get; } = new("", IsShared: false) { IsUnifiedDefault = true };

    /// <summary>True for the default database where it has one set of series, without a label. Otherwise it is like any labeled database.</summary>
    public bool IsUnifiedDefault { get; private init; }

    /// <summary>The value of the database label that writes add, which is also the key of their schema in the catalog; empty for none.</summary>
    public string Label => IsShared || IsUnifiedDefault ? "" : Name;

    /// <summary>The values of the database label that reads select. Empty for a shared one, which reads <see cref="DatabaseResolver.Exclusion"/>.</summary>
    /// <remarks>The policies are stored under the last one. A unified directory has <c>db="tsdb"</c> only where a sample brought that label.</remarks>
    public IReadOnlyList<string> ReadLabels => (IsShared, Name) switch
    {
        (true, _) => [],
        _ when IsUnifiedDefault => [SchemaNames.DefaultDatabase, ""],
        (_, "" or SchemaNames.DefaultDatabase) => ["", SchemaNames.DefaultDatabase],
        _ => [Name],
    };

    /// <inheritdoc cref="PolicyEntry.Owner"/>
    public string PolicyOwner => IsShared && Name != SchemaNames.DefaultDatabase ? Name : "";

    /// <summary>The database that is listed as a writer of the shared series; null if it is unknown, or the series are not shared.</summary>
    public string? Writer { get; init; }

    /// <summary>The value of the policy label; null while it is to be found from the name of a policy, or for all policies.</summary>
    public string? PolicyLabel { get; init; }

    /// <summary>Returns the database of a caller that states the label itself.</summary>
    public static ResolvedDatabase OfLabel(string? label) => string.IsNullOrEmpty(label) ? Unlabeled : new(label, IsShared: false);

    /// <summary>Returns true if the database has data from before it declared policies. The shared series count as older than any one's policies.</summary>
    public bool PredatesPolicies(ISchemaCatalog catalog)
    {
        if (IsUnifiedDefault)
        {
            return false; // scraped samples declare no policy, but are no lines of an earlier release
        }

        return PolicyOwner.Length > 0 ? !catalog.ReadCached(Label).DeclaresPolicies(PolicyOwner) : catalog.PredatesPolicies(Label);
    }

    /// <summary>Returns the policy that a write with a name goes to; null if it names none, and the default policy was dropped.</summary>
    public PolicyEntry? FindPolicy(ISchemaCatalog catalog, string? name)
    {
        DatabaseSchema schema = catalog.ReadCached(Label);
        PolicyEntry? declared = schema.FindPolicy(PolicyOwner, name);
        if (declared is { Data: BaseData.Unassigned, IsDefault: false } && schema.FindPolicy(PolicyOwner, null) is { IsBase: true })
        {
            return PolicyEntry.Undeclared(PolicyOwner, declared.Name); // only the default policy continues the series that they share
        }

        if (declared is not null || string.IsNullOrEmpty(name))
        {
            return declared;
        }

        // Earlier releases stored the lines of every undeclared policy in the same series. These continue until their database declares a policy.
        return catalog.LossWarning is null && PredatesPolicies(catalog) ? schema.FindPolicy(PolicyOwner, null) : PolicyEntry.Undeclared(PolicyOwner, name);
    }

    /// <summary>Records that all data of a new database has a known policy. Call before its samples are written.</summary>
    public void DeclareFirstPolicy(ISchemaCatalog catalog)
    {
        if (catalog.ReadCached(Label).DeclaredPolicies.IsEmpty && (IsUnifiedDefault || !catalog.PredatesPolicies(Label)))
        {
            catalog.RegisterPolicy(Label, PolicyEntry.Autogen);
        }
    }
}
