using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Adds the retention policies that a dump or an export names to the catalog, without durations.</summary>
internal static class DumpPolicies
{
    /// <summary>Declares the missing policies. In a new database, the first is the base policy, and the chosen one is the default.</summary>
    /// <returns>The number of declared policies.</returns>
    public static int Declare(ISchemaCatalog catalog, ResolvedDatabase database, string[] names, string chosen)
    {
        int declaredCount = 0;
        bool isOlder = database.PredatesPolicies(catalog);
        bool isNew = !isOlder && catalog.ReadCached(database.Label).DeclaredPolicies.IsEmpty;
        if (isNew)
        {
            Register(PolicyEntry.Autogen with { Name = names[0], IsDefault = names[0] == chosen });
        }
        else if (isOlder && names.Any(IsMissing))
        {
            Register(PolicyEntry.Autogen.OwnedBy(database.PolicyOwner) with { Data = BaseData.Unassigned });
        }

        foreach (string name in names.Where(IsMissing))
        {
            int position = catalog.ReadCached(database.Label).Policies[^1].Position + 1;
            Register(PolicyEntry.Undeclared(database.PolicyOwner, name) with { IsDefault = isNew && name == chosen, Position = position });
        }

        return declaredCount;

        bool IsMissing(string name) => catalog.ReadCached(database.Label).FindPolicy(database.PolicyOwner, name) is null;

        void Register(PolicyEntry policy)
        {
            catalog.RegisterPolicy(database.Label, policy);
            declaredCount++;
        }
    }
}
