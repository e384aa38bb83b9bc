using System.Threading.Channels;

namespace Tsdb.Server.Mqtt;

/// <summary>A change of the session that can cost messages, and so is left to an operator.</summary>
internal enum FilterCommand
{
    /// <summary>Replaces or removes the filters that the patterns no longer need.</summary>
    Replace,

    /// <summary>Subscribes again to those that they need.</summary>
    Renew,
}

/// <summary>Passes an operator's commands to one connection, which runs them in turn. Any thread may send.</summary>
internal sealed class FilterCommands
{
    public const string ReplacePath = "/api/v1/admin/mqtt/replace_filters";
    public const string RenewPath = "/api/v1/admin/mqtt/renew_filters";

    /// <summary>The refusal of a command that its connection has not lasted for.</summary>
    public const string NoConnection = "This node has no MQTT connection, or that has ended before the command was complete.";

    private readonly Channel<Request> _sent = Channel.CreateUnbounded<Request>();

    /// <summary>Returns null once the command has run; otherwise why it is refused.</summary>
    public Task<string?> SendAsync(FilterCommand command)
    {
        var request = new Request(command);
        return _sent.Writer.TryWrite(request) ? request.Refusal.Task : Task.FromResult<string?>(NoConnection);
    }

    /// <summary>Waits for a command. Returns false if the connection ends first.</summary>
    public async Task<bool> WaitAsync(Task ended) => await Task.WhenAny(ended, _sent.Reader.WaitToReadAsync().AsTask()) != ended;

    /// <summary>Runs the next command. Its repetitions share the answer, since each could cause a replay. If it fails, <see cref="Close"/> answers.</summary>
    /// <param name="run">Returns the refusal, or null.</param>
    public async Task RunNextAsync(Func<FilterCommand, Task<string?>> run)
    {
        if (_sent.Reader.TryPeek(out Request? next))
        {
            Answer(await run(next.Command), request => request.Command == next.Command);
        }
    }

    /// <summary>Refuses the waiting commands, and all later ones.</summary>
    public void Close()
    {
        _sent.Writer.TryComplete();
        Answer(NoConnection, _ => true);
    }

    private void Answer(string? refusal, Func<Request, bool> applies)
    {
        while (_sent.Reader.TryPeek(out Request? request) && applies(request) && _sent.Reader.TryRead(out _))
        {
            request.Refusal.SetResult(refusal);
        }
    }

    private sealed record Request(FilterCommand Command)
    {
        public TaskCompletionSource<string?> Refusal { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
