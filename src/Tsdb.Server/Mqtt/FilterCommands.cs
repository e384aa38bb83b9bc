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

    private readonly Channel<(FilterCommand Command, TaskCompletionSource<bool> Result)> _sent =
        Channel.CreateUnbounded<(FilterCommand, TaskCompletionSource<bool>)>();

    /// <summary>Returns once the command has run; false if the connection ends first.</summary>
    public Task<bool> SendAsync(FilterCommand command)
    {
        var result = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        return _sent.Writer.TryWrite((command, result)) ? result.Task : Task.FromResult(false);
    }

    /// <summary>Waits for a command. Returns false if the connection ends first.</summary>
    public async Task<bool> WaitAsync(Task ended) => await Task.WhenAny(ended, _sent.Reader.WaitToReadAsync().AsTask()) != ended;

    /// <summary>Runs the next command, and answers with the result. If that fails, <see cref="Close"/> answers.</summary>
    public async Task RunNextAsync(Func<FilterCommand, Task<bool>> run)
    {
        if (_sent.Reader.TryPeek(out (FilterCommand Command, TaskCompletionSource<bool> Result) next))
        {
            next.Result.SetResult(await run(next.Command));
            _sent.Reader.TryRead(out _);
        }
    }

    /// <summary>Refuses the waiting commands, and all later ones.</summary>
    public void Close()
    {
        _sent.Writer.TryComplete();
        while (_sent.Reader.TryRead(out (FilterCommand, TaskCompletionSource<bool> Result) waiting))
        {
            waiting.Result.SetResult(false);
        }
    }
}
