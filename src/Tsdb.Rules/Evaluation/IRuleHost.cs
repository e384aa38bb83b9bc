using Tsdb.Model.Writing;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>What the rules of one tenant read, write and ask. Called concurrently. An <see cref="Model.Errors.UnavailableException"/> is temporary.</summary>
internal interface IRuleHost
{
    /// <summary>The appender, which is fetched for each evaluation.</summary>
    IAppender Appender { get; }

    /// <summary>False while recent samples may be missing after a start or a failover, which keeps restored alerts from resolving.</summary>
    bool MayResolveRestored { get; }

    /// <summary>Returns true if this process evaluates the group. Polled before each evaluation and every second.</summary>
    bool IsAssigned(RuleGroup group);

    /// <summary>Called before a rule writes its samples.</summary>
    /// <param name="samples">Their number.</param>
    /// <param name="priority">Their priority.</param>
    /// <exception cref="Model.Errors.UnavailableException">The tenant's rate or storage limit rejects them.</exception>
    void AdmitWrite(int samples, SeriesPriority priority)
    {
    }

    /// <summary>Returns the host that reads the stored state of a group. One that stands in for an unavailable node reads what is left of it.</summary>
    IRuleHost ForRestoring(RuleGroup group) => this;

    /// <summary>Returns the host for the expressions of alerting rules. Its results may be partial, which a recording rule must never store.</summary>
    IRuleHost ForAlerting => this;

    /// <summary>Admits work as one query, and runs it.</summary>
    /// <param name="query">The text that describes it in logs.</param>
    /// <param name="timestampMs">The time that describes it in logs.</param>
    /// <param name="isBackground">True for catch-up, which yields to other work.</param>
    /// <param name="work">The work. The host may abort it through the slot, and start it again on another thread.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    Task<T> RunAsync<T>(string query, long timestampMs, bool isBackground, Func<QuerySlot, T> work, CancellationToken cancellationToken);
}
