// Saves the differences of a sync for a review, and applies them later.

using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

public sealed partial class SyncKvKeyCommand
{
    private void SavePlan(string path, Review review, SavedPlan plan, string digest)
    {
        if (Files.Contains(path))
        {
            throw KvValueException.InvalidArgument($"The plan would replace its source file '{path}'.");
        }

        plan.Comment = Comment;
        Check(review.Change, isForOtherUser: true);
        var saves = ShouldProcess(path, "Save the plan");
        if (saves)
        {
            WriteFile(path, mayReplace: true, part => PlanFile.Write(part, plan));
        }

        // The next command may end the pipeline at the first difference, so the file comes first.
        Emit(review, review.Change.Differences);
        if (saves)
        {
            Say($"Saved the plan {digest} for {Used}: {review.Summary}.");
        }
    }

    private void ApplyPlan(string path)
    {
        var plan = PlanFile.Read(path);
        var digest = plan.Digest();
        if (IsTyped(nameof(Digest)) && !digest.Equals(Digest?.Trim(), StringComparison.OrdinalIgnoreCase))
        {
            var message = $"The plan {path} has the digest {digest}, not '{Digest}', so it is not the "
                + "reviewed plan. Nothing was written. To review it, add -WhatIf, and omit -Digest.";
            throw new KvConflictException(message, null);
        }

        Comment = IsTyped(nameof(Comment)) ? Comment : plan.Comment;
        Apply(new(PlanChange(new PlanIntent(plan)), $"the plan {digest} in {path}", 0, PassThru, ShowValue)
        {
            Describe = one => new KvFileDifference(one, null, digest, ShowValue),
            WhenDone = $"Applied the plan {digest} to {Used}",
            WhenEmpty = $"There is nothing to do: the keys already match the plan {digest}.",
        });
    }
}
